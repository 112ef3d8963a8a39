// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"
)

// logger sends the library's log to the trace and panics on fatal errors.
type logger struct{ n *node }

// plain replaces the characters that a JSON string would have to escape.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '"' || r == '\\' || r < ' ' {
			return '\''
		}
		return r
	}, text)
}

func (l logger) say(text string) { l.n.do("log").text(`,"text":"`, plain(text), `"`).end() }

func (l logger) Debug(...interface{})                     {}
func (l logger) Debugf(string, ...interface{})            {}
func (l logger) Info(v ...interface{})                    { l.say(fmt.Sprint(v...)) }
func (l logger) Infof(format string, v ...interface{})    { l.say(fmt.Sprintf(format, v...)) }
func (l logger) Warning(v ...interface{})                 { l.say(fmt.Sprint(v...)) }
func (l logger) Warningf(format string, v ...interface{}) { l.say(fmt.Sprintf(format, v...)) }
func (l logger) Error(v ...interface{})                   { l.say(fmt.Sprint(v...)) }
func (l logger) Errorf(format string, v ...interface{})   { l.say(fmt.Sprintf(format, v...)) }
func (l logger) Fatal(v ...interface{})                   { panic(fmt.Sprint(v...)) }
func (l logger) Fatalf(format string, v ...interface{})   { panic(fmt.Sprintf(format, v...)) }
func (l logger) Panic(v ...interface{})                   { panic(fmt.Sprint(v...)) }
func (l logger) Panicf(format string, v ...interface{})   { panic(fmt.Sprintf(format, v...)) }
