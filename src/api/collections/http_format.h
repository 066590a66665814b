#pragma once

#include "api/collections/operations.h"
#include "api/core/json.h"
#include "api/http/exchange.h"

namespace aerolith::api::collections {

/// Returns the query string as an object. The values of "jsonpath" and "after" are strings, and the others are JSON.
Result<Json> query_string_object(const Request& request);
/// Converts the object form of a query.
Result<Query> parse_query(const Json& object);
/// Converts the body of a batch request.
Result<std::vector<Write>> parse_batch(std::string_view body);

/// Returns the ETags in a header (RFC 9110, section 13.1), without quotes. A weak one keeps its prefix "W/". The result
/// is empty only if the header is absent.
std::vector<std::string> header_etags(const Request& request, std::string_view header);

/// Appends a JSON object with the document's metadata and, if it has content, its timestamps and content.
void append_document(const Document& document, std::string& out);
/// Appends a JSON array of such objects.
void append_documents(const std::vector<Document>& documents, std::string& out);

}  // namespace aerolith::api::collections
