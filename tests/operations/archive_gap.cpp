// A file that is missing in the middle of the archive.
#include <filesystem>
#include <set>

#include "operations.h"

namespace aerolith::testing {

void archive_gap(const std::string& binary, const std::string&) {
    namespace fs = std::filesystem;
    const TemporaryDirectory scratch;
    const std::string place = "file://" + scratch.path() + "/db";
    const auto archive_files = [&] {
        return std::set<fs::path>(fs::directory_iterator(scratch.path() + "/db/archive"), {});
    };
    fs::path missing;
    {
        const auto source = start_server({.binary = binary,
                                          .options = {"-c", "aerolith.backup_to=" + place, "-c",
                                                      "aerolith.archive_interval=100ms"}});
        Client client(source->conninfo());
        wait_until(
            [&] {
                return !client.connection().execute("SHOW BACKUPS IN '" + place + "'").rows.empty();
            },
            "no backup is taken");
        client.ask("CREATE TABLE t (n int); COMMENT ON TABLE t IS ''");
        // Each INSERT is archived before the next one begins.
        for (int n = 1; n <= 3; ++n) {
            client.ask(fmt::format("INSERT INTO t VALUES ({})", n));
            const std::string time =
                client.ask("SELECT date_trunc('milliseconds', now()) + '1 ms'");
            client.await_rows(fmt::format("SELECT now() > timestamptz '{}' + '1 ms'", time), "t");
            client.ask(fmt::format("COMMENT ON TABLE t IS '{}'", n));
            await_archived(client, place, time);
            if (n == 1) missing = *archive_files().rbegin();
        }
    }
    // The first INSERT is in that file or before it. The third is in a later file than the next.
    missing = *archive_files().upper_bound(missing);
    const fs::path aside = scratch.path() + "/aside";
    fs::rename(missing, aside);

    const auto target = start_server({.binary = binary});
    Client client(target->conninfo());
    for (const char* command : {"VERIFY BACKUP IN", "RESTORE CLUSTER FROM",
                                "RESTORE DATABASE postgres FROM", "RESTORE TABLE t FROM"}) {
        client.expect_error(fmt::format("{} '{}'", command, place), "XX001");
        client.expect_error(fmt::format("{} '{}' WITH (until = '2999-01-01')", command, place),
                            "22023");
    }
    const std::string hint = client.connection().execute("VERIFY BACKUP IN '" + place + "'").hint;
    expect_part(hint, "WITH (until");
    const std::size_t option = hint.find("WITH (until");
    const std::string until = hint.substr(option, hint.size() - option - 1);
    client.ask(fmt::format("VERIFY BACKUP IN '{}' {}", place, until));
    client.ask(fmt::format("RESTORE CLUSTER FROM '{}' {}", place, until));
    client.expect_rows("SELECT n FROM t", "1");

    fs::rename(aside, missing);
    client.ask(fmt::format("RESTORE TABLE t AS whole FROM '{}'", place));
    client.expect_rows("SELECT n FROM whole ORDER BY n", "1 2 3");
}

}  // namespace aerolith::testing
