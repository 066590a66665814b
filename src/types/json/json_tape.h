#pragma once

#include <boost/container/small_vector.hpp>

#include "common/arena.h"
#include "types/json/json_tree.h"

namespace aerolith {

/// A parsed JSON document as a flat array of nodes in document order, with each container before its contents. An
/// object member is a string node for the key, followed by the value. Node text points into the JSON input, which must
/// outlive the tape, or into `decoded`.
struct JsonTape {
    struct Node {
        const char* data;
        std::uint32_t size;  // byte length of a number or string; entry count of a container
        std::uint32_t end;  // index of the first node after this node's contents
        JsonKind kind;

        std::string_view text() const { return {data, size}; }
    };
    boost::container::small_vector<Node, 128> nodes;
    std::size_t text_bytes = 0;  // total text length of all nodes
    Arena decoded{256};
};

/// Whether numbers keep their original spelling or are normalized to the output format of numeric.
enum class JsonNumbers : std::uint8_t { kAsWritten, kAsNumeric };

/// Parses `text` into `tape`, with the same errors as PostgreSQL's jsonb input. REQUIRES: `text` is valid UTF-8.
Status read_json_tape(std::string_view text, JsonNumbers numbers, JsonTape& tape);

/// Returns true if any object in the document, at any depth, has a duplicate key.
bool has_duplicate_keys(const JsonTape& tape);

}  // namespace aerolith
