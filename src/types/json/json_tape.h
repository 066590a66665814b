#pragma once

#include <boost/container/small_vector.hpp>

#include "common/arena.h"
#include "types/json/json_tree.h"

namespace aerolith {

/// The values of a JSON text in the order they were written in, each container before what is in
/// it; a member is its key, as a string, and its value. Texts point into the JSON text, or into
/// `decoded`.
struct JsonTape {
    struct Node {
        const char* data;
        std::uint32_t size;  // bytes of a number or string; elements or members of a container
        std::uint32_t end;   // the first node that is not part of this one
        JsonKind kind;

        std::string_view text() const { return {data, size}; }
    };
    boost::container::small_vector<Node, 128> nodes;
    std::size_t text_bytes = 0;  // of all nodes
    Arena decoded{256};
};

enum class JsonNumbers : std::uint8_t { kAsWritten, kAsNumeric };

/// Fails as PostgreSQL's input of jsonb does. REQUIRES: valid UTF-8.
Status read_json_tape(std::string_view text, JsonNumbers numbers, JsonTape& tape);

/// In an object anywhere in it.
bool has_duplicate_keys(const JsonTape& tape);

}  // namespace aerolith
