#include "monitoring/trace_exporter.h"

#include "runtime/http_client.h"
#include "types/json/json_writer.h"

namespace aerolith {
namespace {

void write_attributes(const std::vector<SpanRecord::Attribute>& attributes, JsonWriter& json) {
    json.open('[', "attributes");
    for (const auto& [key, value] : attributes) {
        json.open('{').member("key", key).open('{', "value");
        if (const auto* text = std::get_if<std::string>(&value))
            json.member("stringValue", *text);
        else
            json.member("intValue", fmt::to_string(std::get<std::int64_t>(value)));
        json.close('}').close('}');
    }
    json.close(']');
}

/// ExportTraceServiceRequest. Unlike other bytes in the JSON of Protocol Buffers, ids are in hex.
std::string export_request(const std::vector<SpanRecord>& records, std::uint64_t node) {
    constexpr int kStatusError = 2;
    JsonWriter json;
    json.open('{').open('[', "resourceSpans").open('{').open('{', "resource");
    write_attributes({{"service.name", "aerolith"}, {"service.instance.id", fmt::to_string(node)}},
                     json);
    json.close('}').open('[', "scopeSpans").open('{').open('[', "spans");
    for (const SpanRecord& span : records) {
        const auto& [high, low, id] = span.context;
        json.open('{').member("traceId", fmt::format("{:016x}{:016x}", high, low));
        json.member("spanId", fmt::format("{:016x}", id));
        json.member("parentSpanId", fmt::format("{:016x}", span.parent));
        json.member("name", span.name).member("kind", static_cast<int>(span.kind));
        json.member("startTimeUnixNano", fmt::to_string(span.begin * 1000));
        json.member("endTimeUnixNano", fmt::to_string(span.end * 1000));
        write_attributes(span.attributes, json);
        if (span.has_failed) json.open('{', "status").member("code", kStatusError).close('}');
        json.close('}');
    }
    return json.close(']').close('}').close(']').close('}').close(']').close('}').take();
}

Status post_json(const std::string& url, const std::string& body) {
    const HttpReply reply =
        TRY(HttpClient().send({.url = url,
                               .method = "POST",
                               .headers = {"Content-Type: application/json", "Expect:"},
                               .body = body,
                               .receive = [](std::string_view) { return true; },
                               .max_response_bytes = 1 << 20,
                               .max_seconds = 10}));
    if (reply.ok()) return {};
    if (reply.status == 0)
        return Error(SqlState::kConnectionFailure, "could not reach the OTLP collector")
            .detail(reply.failure);
    return error(SqlState::kConnectionFailure, "the OTLP collector responded with HTTP status {}",
                 reply.status);
}

}  // namespace

Status TraceExporter::step(const std::string& endpoint, std::uint64_t node) {
    Status sent;
    if (sending_.valid()) {
        if (sending_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
        sent = sending_.get();
        const std::string failure = sent.ok() ? "" : sent.error().message();
        if (std::exchange(last_failure_, failure) == failure) sent = {};
    }
    std::vector<SpanRecord> records = spans().take();
    if (records.empty() || endpoint.empty()) return sent;
    const std::string url = endpoint + (endpoint.ends_with('/') ? "" : "/") + "v1/traces";
    sending_ = std::async(std::launch::async, [url, node, records = std::move(records)] {
        Status posted = post_json(url, export_request(records, node));
        if (!posted.ok()) spans().count_lost(records.size());
        return posted;
    });
    return sent;
}

}  // namespace aerolith
