#pragma once

#include "executor/operator.h"

namespace aerolith {

/// Serializes `chunk` for another node, as encode_rows() batches of at most kVectorSize rows.
void append_chunk(const Chunk& chunk, std::string& out);
/// Decodes the output of append_chunk() and pushes the rows to `target`. Safe on untrusted input.
Status push_chunks(std::string_view in, const std::vector<Type>& types, PushTarget& target);

}  // namespace aerolith
