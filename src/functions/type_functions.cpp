#include "functions/type_functions.h"

#include <algorithm>

namespace aerolith {
namespace {

constexpr Volatility letter(char volatility) {
    return static_cast<Volatility>(volatility);
}

constexpr TypeFunction kFunctions[] = {
#define TYPE_FUNCTION(oid, name, result, arguments, volatility, strict) \
    {oid, name, result, arguments, letter(volatility), strict},
#include "functions/tables/type_functions.def"
#undef TYPE_FUNCTION
};

constexpr TypeFunction kIndexSupportFunctions[] = {
#include "postgresql/index_support_functions.def"
};

constexpr TypeIo kTypeIo[] = {
#define TYPE_IO(type, input, output, receive, send, modifiers_in, modifiers_out, analyze, \
                subscript)                                                                \
    {type, input, output, receive, send, modifiers_in, modifiers_out, analyze, subscript},
#include "functions/tables/type_io.def"
#undef TYPE_IO
};
static_assert(std::ranges::is_sorted(kFunctions, {}, &TypeFunction::oid));
static_assert(std::ranges::is_sorted(kTypeIo, {}, &TypeIo::type));

}  // namespace

std::span<const TypeFunction> type_functions() {
    static const auto* const all = [] {
        auto* merged = new std::vector<TypeFunction>;
        std::ranges::set_union(kFunctions, kIndexSupportFunctions, std::back_inserter(*merged), {},
                               &TypeFunction::oid, &TypeFunction::oid);
        return merged;
    }();
    return *all;
}

const TypeFunction* find_type_function(Oid oid) {
    const std::span<const TypeFunction> all = type_functions();
    const auto found = std::ranges::lower_bound(all, oid, {}, &TypeFunction::oid);
    return found != all.end() && found->oid == oid ? &*found : nullptr;
}

const TypeFunction* find_type_function(std::string_view name) {
    const std::span<const TypeFunction> all = type_functions();
    const auto found = std::ranges::find(all, name, &TypeFunction::name);
    return found != all.end() ? &*found : nullptr;
}

const TypeIo* find_type_io(Oid type) {
    const auto* found = std::ranges::lower_bound(kTypeIo, type, {}, &TypeIo::type);
    return found != std::end(kTypeIo) && found->type == type ? found : nullptr;
}

Volatility text_conversion_volatility(Oid from, Oid to) {
    const TypeIo *source = find_type_io(from), *target = find_type_io(to);
    const auto is_immutable = [](Oid function) {
        const TypeFunction* known = find_type_function(function);
        return known && known->volatility == Volatility::kImmutable;
    };
    return source && target && is_immutable(source->output) && is_immutable(target->input)
               ? Volatility::kImmutable
               : Volatility::kStable;
}

std::vector<Oid> functions_with_symbol(std::string_view symbol) {
    static constexpr struct {
        const char* symbol;
        Oid function;
    } kSymbols[] = {
#include "postgresql/function_symbols.def"
    };
    std::vector<Oid> found;
    for (const auto& each : kSymbols)
        if (symbol == each.symbol) found.push_back(each.function);
    return found;
}

}  // namespace aerolith
