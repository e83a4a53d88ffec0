// A server on java.nio that connects to itself, and prints what it receives and its interfaces.
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

public class Server {
  public static void main(String[] arguments) throws Exception {
    InetAddress own = InetAddress.getLocalHost();
    ServerSocketChannel listener = ServerSocketChannel.open().bind(new InetSocketAddress(own, 7000));
    Selector selector = Selector.open();
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    SocketChannel client = SocketChannel.open(listener.getLocalAddress());
    for (SocketOption<?> option : client.supportedOptions()) client.getOption(option);
    client.write(ByteBuffer.wrap("hello".getBytes()));
    selector.select();
    ByteBuffer received = ByteBuffer.allocate(5);
    listener.accept().read(received);
    System.out.println(new String(received.array()) + " on " + own + " of "
        + NetworkInterface.getByInetAddress(own).getName());
    Thread.sleep(1_000_000);
  }
}
