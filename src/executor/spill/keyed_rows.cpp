#include "executor/spill/keyed_rows.h"

namespace aerolith {

std::vector<Type> keyed_types(std::vector<Type> types) {
    types.push_back(kKeyColumnType);
    return types;
}

Result<bool> push_keyed(const RowRun& run, const std::vector<Type>& types, KeyedTarget& target,
                        EvalContext& eval) {
    KeyBatch keys;
    TransformTarget split(target, [&](Chunk& chunk) {
        keys.assign(chunk.columns.back(), chunk.size);
        chunk.columns.pop_back();
        return target.push(chunk, keys);
    });
    return RowReader(run, keyed_types(types)).push_all(split, eval);
}

}  // namespace aerolith
