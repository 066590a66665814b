#include "common/assert.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

std::size_t descend(std::size_t depth) {
    // Large frames keep the recursion shallow: TSan stores the whole call stack of each allocation.
    volatile char frame[4096];
    frame[0] = 0;
    const std::string kept(100, 'x');
    return depth == SIZE_MAX ? 0 : descend(depth + 1) + kept.size() + frame[0];
}

/// Injects a fault for tests. Each kind must abort only the calling statement.
Result<Value> fail(CatalogView& session, const std::vector<Value>& arguments) {
    const auto how = arguments[0].datum().as<std::string_view>();
    if (how == "assertion") UNREACHABLE();
    if (how == "exception") return Value::int8(std::vector<int>().at(session.search_path().size()));
    if (how == "memory") return Value::int8(std::string(std::size_t{1} << 50, 'x').size());
    if (how == "recursion") return Value::int8(static_cast<std::int64_t>(descend(0)));
    return Error(
        SqlState::kInvalidParameterValue,
        "invalid failure kind: must be \"assertion\", \"exception\", \"memory\" or \"recursion\"");
}

Result<Value> fail_allocations(SessionContext& session, const std::vector<Value>& arguments) {
    session.process().meter.fail_every(arguments[0].datum().as<std::int64_t>());
    return arguments[0];
}

constexpr FunctionSpec kFailureCalls[] = {
    volatile_call<fail>(
        15130, "aerolith.fail(text) -> bigint",
        "For tests only: injects a failure of the given kind (assertion, exception, "
        "memory or recursion)."),
    volatile_call<fail_allocations>(
        15131, "aerolith.fail_allocations(bigint) -> bigint",
        "For tests only: makes an allocation of this session fail each time about "
        "the given number of bytes has been allocated; 0 disables this."),
};

}  // namespace

std::span<const FunctionSpec> failure_calls() {
    return kFailureCalls;
}

}  // namespace aerolith
