// A path, and behind a line's end the document that it is asked of. Bytes from 128 on stand for words
// of the language.
#include <sys/time.h>

#include <csignal>

#include "common/statement_boundary.h"
#include "common/statement_meter.h"
#include "functions/json/path/evaluator.h"
#include "functions/registry.h"
#include "functions/test_context.h"
#include "round_trip.h"

using namespace aerolith;
using namespace aerolith::testing;

namespace {

constexpr std::string_view kWords[] = {"strict ",
                                       "$.a",
                                       "[*]",
                                       ".**",
                                       "?(@",
                                       "exists(",
                                       " is unknown",
                                       " like_regex ",
                                       " flag ",
                                       " starts with ",
                                       "last",
                                       " to ",
                                       "&&",
                                       "==",
                                       "null",
                                       "true",
                                       "$a",
                                       "\"é\"",
                                       ".size()",
                                       ".type()",
                                       ".double()",
                                       ".abs()",
                                       ".floor()",
                                       ".keyvalue()",
                                       ".datetime(",
                                       ".bigint()",
                                       ".decimal(",
                                       ".string()",
                                       ".boolean()",
                                       ".date()",
                                       ".time_tz(",
                                       ".timestamp(",
                                       ".lower()",
                                       ".replace(",
                                       ".split_part(",
                                       "\"YYYY-MM-DD HH24:MI TZH\"",
                                       "\"2024-02-29 23:59:59.5+01\""};
constexpr std::string_view kDocument =
    R"({"a": [1, -2.50, "x", null, [true], {"b": "12:00:00"}], "b": "2024-02-29"})";

/// A short path may find more items than there is memory for: it has to end when it is told to.
class Timeout final : public StopRequest {
  public:
    Timeout() {
        running_ = this;
        std::signal(SIGVTALRM, [](int) { running_->reason_.store(CancelReason{1}); });
        ring_in(200'000);
    }
    ~Timeout() { ring_in(0); }
    Error error() const override { return Error(SqlState::kQueryCanceled, "timeout"); }

  private:
    static void ring_in(long microseconds) {
        const itimerval timer{{}, {0, microseconds}};
        setitimer(ITIMER_VIRTUAL, &timer, nullptr);
    }
    static inline Timeout* running_ = nullptr;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    Registry::instance();  // brings the language of paths
    std::string input;
    for (std::uint8_t byte : std::span(data, size)) {
        if (byte < 128)
            input += static_cast<char>(byte);
        else
            input += kWords[byte % std::size(kWords)];
    }
    const std::size_t end = std::min(input.find('\n'), input.size());
    const auto path = read_and_send(type_info(type_oid::kJsonpath), input.substr(0, end), false);
    if (!path) return 0;
    const TypeInfo& jsonb = type_info(type_oid::kJsonb);
    static const std::string kUsual = *read_and_send(jsonb, kDocument, false);
    const std::string document = read_and_send(jsonb, input.substr(end), false).value_or(kUsual);
    const auto compiled = CompiledPath::of(*path);
    if (!compiled.ok()) return 0;
    const FormatSettings settings;
    TestContext context(settings);
    PathEvaluator evaluator(context, **compiled, {.with_zones = true, .variables = kUsual});
    const Timeout timeout;
    StatementUse use{timeout};
    StatementMeter meter(use);
    PathSequence found;
    bool threw = false;
    const Status status = guarded(threw, [&]() -> Status {
        const StatementMeter::Scope statement(meter);
        (void)evaluator.exists(JsonbView(document));
        TRY(evaluator.query(JsonbView(document), found));
        return {};
    });
    require(!threw || status.error().state() != SqlState::kInternalError);
    if (!status.ok()) return 0;
    std::string items, text;
    append_items(found, items);
    print_jsonb(JsonbView(items), text);
    require(check_json(text).ok());
    return 0;
}
