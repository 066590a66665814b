// What a collector gets of statements that belong to a trace.
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <mutex>
#include <thread>

#include "operations.h"

namespace aerolith::testing {
namespace {

/// Keeps the bodies of what is posted to /v1/traces. tools.sh has a real one.
class Collector {
  public:
    Collector() {
        sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
        socklen_t size = sizeof address;
        auto* generic = reinterpret_cast<sockaddr*>(&address);
        expect(bind(socket_, generic, size) == 0 && listen(socket_, 8) == 0 &&
                   getsockname(socket_, generic, &size) == 0,
               "cannot listen");
        endpoint = fmt::format("http://127.0.0.1:{}", ntohs(address.sin_port));
        thread_ = std::thread([this] {
            for (int peer; (peer = accept4(socket_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;
                 close(peer))
                serve(peer);
        });
    }
    ~Collector() {
        shutdown(socket_, SHUT_RDWR);
        thread_.join();
        close(socket_);
    }

    /// As a JSON array.
    std::string bodies() {
        const std::lock_guard lock(mutex_);
        return "[" + bodies_ + "]";
    }

    std::string endpoint;

  private:
    void serve(int peer) {
        std::string request;
        char buffer[4096];
        for (ssize_t got; (got = read(peer, buffer, sizeof buffer)) > 0;) {
            request.append(buffer, static_cast<std::size_t>(got));
            const std::size_t body = request.find("\r\n\r\n"),
                              length = request.find("Content-Length: ");
            if (body == request.npos ||
                request.size() < body + 4 + std::stoul(request.substr(length + 16, 12)))
                continue;
            const std::lock_guard lock(mutex_);
            if (request.starts_with("POST /v1/traces "))
                bodies_ += (bodies_.empty() ? "" : ",") + request.substr(body + 4);
            constexpr std::string_view kAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}";
            send(peer, kAnswer.data(), kAnswer.size(), MSG_NOSIGNAL);
            return;
        }
    }

    const int socket_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    std::mutex mutex_;
    std::string bodies_;
    std::thread thread_;
};

/// Of the trace with that digit.
std::string traceparent(char digit, const char* flags = "01") {
    return fmt::format("00-{}-00000000000000aa-{}", std::string(32, digit), flags);
}

/// "name<parent's name@node status", one of each.
std::string spans_query(Collector& collector, char digit) {
    return fmt::format(R"sql(
        WITH spans AS (
            SELECT span, jsonb_path_query_first(r, '$.resource.attributes[*] ? (@.key == "service.instance.id").value.stringValue') #>> '{{}}' AS node
            FROM jsonb_path_query($json${}$json$, '$[*].resourceSpans[*]') r, jsonb_path_query(r, '$.scopeSpans[*].spans[*]') span
            WHERE span->>'traceId' = repeat('{}', 32) AND (span->>'endTimeUnixNano')::int8 >= (span->>'startTimeUnixNano')::int8)
        SELECT DISTINCT concat(s.span->>'name', '<', coalesce(p.span->>'name', ltrim(s.span->>'parentSpanId', '0')),
                               CASE WHEN s.node <> '1' THEN '@other' END, ':' || (s.span #>> '{{status,code}}')) COLLATE "C"
        FROM spans s LEFT JOIN spans p ON p.span->'spanId' = s.span->'parentSpanId' ORDER BY 1)sql",
                       collector.bodies(), digit);
}

}  // namespace

void traces(const std::string& binary, const std::string&) {
    setenv("no_proxy", "127.0.0.1", 1);
    std::optional<Collector> collector(std::in_place);
    Cluster cluster(binary, 3, {"-c", "aerolith.otlp_endpoint=" + collector->endpoint});
    Client client(cluster.conninfo(1)), reader(cluster.conninfo(1));
    const auto await_spans = [&](char digit, const std::string& wanted) {
        std::string seen;
        wait_until([&] { return (seen = reader.ask(spans_query(*collector, digit))) == wanted; },
                   [&] { return fmt::format("the spans are {}, not {}", seen, wanted); });
    };
    const auto comment = [](const std::string& parent) {
        return " /*traceparent='" + parent + "'*/";
    };
    client.ask("CREATE TABLE t (id int PRIMARY KEY, note text)" + comment(traceparent('9', "00")));
    client.ask("insert INTO t SELECT g, 'private' FROM generate_series(1, 50000) g" +
               comment(traceparent('1')));
    client.expect_error("INSERT INTO t VALUES (1, 'private')" + comment(traceparent('2')), "23505");
    await_spans('1', "INSERT<aa commit<INSERT");
    await_spans('2', "INSERT<aa:2");
    await_spans('9', "");
    expect_part(collector->bodies(), "INSERT INTO t VALUES ($1, $2)");
    expect(collector->bodies().find("private") == std::string::npos, "a span has data");

    client.ask(
        "SET aerolith.min_distributed_scan_size = 0; SET aerolith.distributed_setup_cost = 0; "
        "SET aerolith.distributed_tuple_cost = 0; SET aerolith.traceparent = '" +
        traceparent('3') + "'");
    // This node may be done before another has begun.
    wait_until(
        [&] {
            client.ask("SELECT max(md5(id::text)) FROM t");
            return reader.ask(spans_query(*collector, '3')).find("fragment<SELECT@other") !=
                   std::string::npos;
        },
        [&] { return reader.ask(spans_query(*collector, '3')); });

    collector.reset();
    client.ask("SELECT 1");
    reader.await_rows(
        "SELECT value > 0 FROM aerolith.node_metrics WHERE name = 'spans_lost' AND node = 1", "t");
}

}  // namespace aerolith::testing
