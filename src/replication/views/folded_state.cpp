#include "replication/views/folded_state.h"

#include "replication/views/spooled_cte.h"

namespace aerolith {

FoldedState::FoldedState(const IncrementalAggregate& aggregate, EvalContext& eval)
    : aggregate_(aggregate),
      spec_(*aggregate.function->spec),
      eval_(eval),
      state_(static_cast<std::byte*>(arena_.allocate(spec_.state_size))) {
    spec_.initialise(state_);
}

Status FoldedState::add(std::string_view packed, std::int64_t count) {
    std::vector<Vector> arguments;
    for (const Value& value : TRY(unpack_values(packed, aggregate_.arguments))) {
        if (value.is_null() && spec_.skips_nulls) return {};
        arguments.push_back(Vector::constant(value));
    }
    const std::vector<std::byte*> states(std::min(static_cast<std::size_t>(count), kVectorSize),
                                         state_);
    for (auto left = static_cast<std::size_t>(count); left > 0;
         left -= std::min(left, kVectorSize)) {
        TRY(eval_.check_interrupts());
        TRY(spec_.update(eval_, arguments, std::min(left, kVectorSize), states.data(), arena_));
    }
    return {};
}

Result<Value> FoldedState::result() const {
    Vector out(aggregate_.result, 1);
    TRY(spec_.finish(eval_, state_, out, 0));
    return out.value(0);
}

std::string FoldedState::encode() const {
    std::string stored = "s";
    spec_.encode(state_, stored);
    return stored;
}

Status FoldedState::decode(std::string_view stored) {
    return spec_.decode(stored.substr(1), state_, arena_);
}

}  // namespace aerolith
