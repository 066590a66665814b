// MongoDB's order of values (MongoDB manual, "Comparison/Sort Order"): null, numbers, strings, objects, arrays,
// Booleans. A missing field counts as null. Strings compare bytewise, and the members of objects in jsonb's key order.
#pragma once

#include "functions/json/documents/field_path.h"

namespace aerolith {

/// Returns the rank of the value's type, which is also the first byte of its key. Ranks are consecutive.
char document_type_rank(DocumentField value);
/// Compares two values. Returns <0, 0 or >0.
int compare_document_values(DocumentField left, DocumentField right);
/// Appends a key whose byte order is that of compare_document_values(). Indexes store keys, so never change them.
void append_document_key(DocumentField value, std::string& out);
/// Returns the key by which a field sorts: that of its smallest element, or of its largest if `descending`. An empty
/// array sorts before null.
std::string document_sort_key(JsonbView document, FieldSteps path, bool descending);

/// Returns the integer part of a number, or nullopt for another type or a number that exceeds 64 bits.
std::optional<std::int64_t> truncated_document_number(JsonbView value);
/// Returns a Boolean, or whether a number is nonzero. Returns nullopt for other types.
std::optional<bool> document_flag(JsonbView value);

}  // namespace aerolith
