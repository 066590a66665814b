#pragma once

#include "functions/families.h"
#include "functions/misc/ask_catalog.h"

namespace aerolith {

/// Rows that a catalog function knows. With the arguments of the call it says how many they are, and
/// with the numbers of a row and a column behind them what is there.
template <FunctionName name>
class SessionRows final : public SetSource {
  public:
    static Result<std::unique_ptr<SetSource>> open(EvalContext&, std::span<const Value> arguments) {
        auto rows = std::make_unique<SessionRows>();
        rows->arguments_.assign(arguments.begin(), arguments.end());
        return std::unique_ptr<SetSource>(std::move(rows));
    }

    Status next(EvalContext& context, Chunk& out) override {
        const Value count = TRY(context.catalog_function(name.value, arguments_));
        for (out.size = 0; given_ < count.as<std::int64_t>() && out.size < kVectorSize;
             ++given_, ++out.size) {
            std::int64_t number = 0;
            for (Vector& column : out.columns) {
                std::vector<Value> place = arguments_;
                place.insert(place.end(), {Value::int8(given_), Value::int8(number++)});
                const Value value = TRY(context.catalog_function(name.value, place));
                if (value.is_null())
                    column.set_null(out.size);
                else
                    column.set_value(out.size, value);
            }
        }
        return {};
    }

  private:
    std::vector<Value> arguments_;
    std::int64_t given_ = 0;
};

}  // namespace aerolith
