#include "executor/expression/dictionary_call.h"

namespace aerolith {

std::optional<Vector> DictionaryCall::values(const ScalarFunction& function, EvalContext& context,
                                             std::span<const Vector> arguments, std::size_t count,
                                             Type result) {
    const auto coded = std::ranges::find_if_not(arguments, &Vector::is_constant);
    if (coded == arguments.end() || coded->dictionary_size() == 0 ||
        !std::all_of(coded + 1, arguments.end(), std::mem_fn(&Vector::is_constant)))
        return std::nullopt;
    if (!std::ranges::equal(arguments, arguments_, &Vector::shares_buffer)) {
        *this = {};
        for (const Vector& argument : arguments)
            arguments_.push_back(&argument == &*coded ? argument.dictionary() : argument);
    }
    // Wait for as many rows as entries, so that this never costs much more than evaluating per row.
    const std::size_t entries = coded->dictionary_size();
    rows_ += count;
    if (rows_ >= entries && !std::exchange(is_tried_, true)) {
        Vector all(result);
        // Errors are ignored here: they may come from a dictionary entry that no row uses.
        if (call_function(function, context, arguments_, entries, all).ok()) {
            values_ = all.flatten(entries);
            values_->seal_as_dictionary(entries);
        }
    }
    return values_ ? std::optional(values_->slice(coded->codes())) : std::nullopt;
}

}  // namespace aerolith
