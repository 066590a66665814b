import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import org.postgresql.PGConnection;

/** Creates a slot, and twice writes a row, opens a stream, prints one transaction and confirms it. Takes a JDBC URL. */
public class Consumer {
    public static void main(String[] arguments) throws Exception {
        var writer = DriverManager.getConnection(arguments[0]).createStatement();
        var url = arguments[0] + "&replication=database&assumeMinServerVersion=10&preferQueryMode=simple";
        var api = DriverManager.getConnection(url).unwrap(PGConnection.class).getReplicationAPI();
        api.createReplicationSlot().logical().withSlotName("jdbc").withOutputPlugin("test_decoding").make();
        for (var word : new String[] {"first", "second"}) {
            writer.execute("INSERT INTO t VALUES ('" + word + "')");
            try (var stream = api.replicationStream().logical().withSlotName("jdbc").start()) {
                for (int message = 0; message < 3; message++) System.out.println(StandardCharsets.UTF_8.decode(stream.read()));
                stream.setFlushedLSN(stream.getLastReceiveLSN());
                stream.forceUpdateStatus();
            }
        }
        api.dropReplicationSlot("jdbc");
    }
}
