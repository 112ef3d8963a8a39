import java.net.*;

/** With the address of another copy, sends it requests by TCP and UDP. Without one, answers them. */
public class Talk {
    static final int PORT = 7000, ROUNDS = 200;

    public static void main(String[] arguments) throws Exception {
        byte[] bytes = new byte[16];
        DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
        try (ServerSocket listener = new ServerSocket(PORT); DatagramSocket datagrams = new DatagramSocket(PORT)) {
            System.out.println("listening");
            for (int round = 0; round < ROUNDS; round++) {
                if (arguments.length == 0) {
                    try (Socket socket = listener.accept()) {
                        socket.getOutputStream().write(socket.getInputStream().readNBytes(bytes.length));
                    }
                    datagrams.receive(packet);
                    continue;
                }
                try (Socket socket = new Socket(arguments[0], PORT)) {
                    socket.getOutputStream().write(bytes);
                    bytes[round % bytes.length] += socket.getInputStream().readAllBytes().length;
                    datagrams.send(new DatagramPacket(bytes, bytes.length, socket.getInetAddress(), PORT));
                }
            }
        }
        System.out.println("done");
    }
}
