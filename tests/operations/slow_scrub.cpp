// Digests that are slow or missing are not corruption.
#include <signal.h>

#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {

void slow_scrub(const std::string& binary, const std::string&) {
    const std::vector<std::string> options{"--failpoints", "--digest-interval", "0"};
    // Without history, the versions that the scrub needs are collected while it waits.
    Cluster slow(binary, 3, {"--failpoints", "--digest-interval", "0", "--no-history"});
    retry(slow, 1, "CREATE TABLE IF NOT EXISTS t AS SELECT generate_series(1, 1000) n");
    Client patient(slow.conninfo(1));
    Failpoint second(slow.data(2), "digests.computing"), third(slow.data(3), "digests.computing");
    patient.connection().send("SELECT aerolith.scrub() >= 1000");
    second.wait_until_reached(patient.connection());
    third.wait_until_reached(patient.connection());

    // This scrub begins later, so by its end the first has waited longer than any timeout.
    {
        Cluster broken(binary, 3, options);
        Client client(broken.conninfo(1));
        const Failpoint a(broken.data(2), "digests.computing"),
            b(broken.data(3), "digests.computing");
        client.connection().send("SELECT aerolith.scrub()");
        a.wait_until_reached(client.connection());
        b.wait_until_reached(client.connection());
        Client(broken.conninfo(1)).await_rows("SELECT count(*) > 0 FROM aerolith.digests", "t");
        broken.signal(2, SIGKILL);
        broken.signal(3, SIGKILL);
        const std::optional<Answer> answer = client.connection().receive();
        expect(answer && answer->sqlstate == "57P03", answer ? answer->summary() : "no answer");
        expect_part(answer->detail, "2, 3.");
        expect_part(answer->hint, "aerolith cluster status");
    }

    retry(slow, 1, "UPDATE t SET n = -n");
    retry(slow, 1, "VACUUM");
    Client observer(slow.conninfo(1));
    observer.expect_rows("SELECT state FROM aerolith.scrub_progress", "waiting for digests");
    const std::string round = observer.ask("SELECT max(index) FROM aerolith.digests");
    second.release();
    third.release();
    const std::optional<Answer> answer = patient.connection().receive();
    expect(answer && answer->ok() && answer->rows.at(0).at(0) == "t",
           answer ? answer->summary() : "no answer");
    observer.expect_rows("SELECT state, index FROM aerolith.scrub_progress", "done|" + round);
}

}  // namespace aerolith::testing
