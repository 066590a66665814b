#include <thread>
#include "server/doc/actions.h"
#include "server/doc/output.h"

namespace aerolith::doc {

namespace {

/// Prints the events of a collection, and resumes at the next server when a connection fails.
class EventPrinter {
  public:
    explicit EventPrinter(Invocation& call) : call_(call), resume_(call.options.resume) {}

    Status run() {
        for (;; call_.client.next_server()) {
            is_connected_ = false;
            ApiRequest request{"GET", path()};
            request.each_line = [this](std::string_view line) { return handle(line); };
            // A host that freezes closes no connection. A healthy one reports progress every 10 seconds.
            request.max_silent_seconds = 30;
            Result<Json> ended = call_.client.send(request);
            if (is_done()) return {};
            if (!ended.ok() && (!has_started_ || !is_transient(ended.error())))
                return ended.take_error();
            if (is_connected_) std::fputs("connection lost; resuming\n", stderr);
            std::this_thread::sleep_for(std::chrono::milliseconds(500));
        }
    }

  private:
    static bool is_transient(const Error& failure) {
        const std::string_view code = code_of(failure.diagnostic()).substr(0, 2);
        return code == "08" || code == "40" || code == "53" || code == "57";
    }

    bool is_done() const { return call_.options.limit > 0 && printed_ >= call_.options.limit; }

    std::string path() const {
        std::vector<std::string> parameters;
        if (!call_.options.filter.empty())
            parameters.push_back("filter=" + url_encoded(call_.options.filter));
        if (!resume_.empty()) parameters.push_back("resume=" + url_encoded(resume_));
        return collection_path(
            call_.options,
            fmt::format("watch{}{}", parameters.empty() ? "" : "?", fmt::join(parameters, "&")));
    }

    Result<bool> handle(std::string_view line) {
        Json event = TRY(parse_object(line, "an event"));
        const std::string op = member_text(event, "op"), id = member_text(event, "id");
        if (op == "error") return server_error(event);
        if (!is_connected_) std::fputs("watching\n", stderr);
        has_started_ = is_connected_ = true;
        if (api::find_member(event, "resume")) resume_ = member_text(event, "resume");
        if (op == "progress") return true;
        Json* document = mutable_member(event, "document");
        if (document) TRY(call_.cipher.open(*document, id));
        TRY(print_line(call_.options.format == "json"
                           ? api::json_text(event)
                           : fmt::format("{:6}  {}  {}", op, api::json_text(Json::string(id)),
                                         document ? api::json_text(*document) : "")));
        TRY(flush_output());
        ++printed_;
        return !is_done();
    }

    Invocation& call_;
    std::string resume_;
    std::int64_t printed_ = 0;
    bool has_started_ = false, is_connected_ = false;
};

}  // namespace

Status run_watch(Invocation& call) {
    return EventPrinter(call).run();
}

}  // namespace aerolith::doc
