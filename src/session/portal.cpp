#include "session/portal.h"

namespace aerolith {

Chunk& Portal::pass(Chunk& chunk) {
    places.reset();
    if (chunk.size == 0 || statement->positioned.empty()) return chunk;
    places.emplace();
    for (std::size_t i = statement->fields.size(); i < chunk.columns.size(); ++i)
        places->push_back(chunk.columns[i].value(chunk.size - 1));
    chunk.columns.resize(statement->fields.size());
    return chunk;
}

}  // namespace aerolith
