#pragma once

#include "api/http/exchange.h"
#include "api/rest/headers.h"
#include "api/rest/payload.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// The path below which tables and functions are served.
inline constexpr std::string_view kRestPath = "/api/v1/rest";

/// A parsed request, resolved against a model, which must outlive it.
struct Operation {
    enum class Kind : std::uint8_t { kRead, kCall, kInsert, kPut, kUpdate, kDelete };
    Kind kind = Kind::kRead;
    bool is_head = false;
    bool is_read_only = true;
    const schema::Schema* profile = nullptr;
    const schema::Table* table = nullptr;        ///< unless kCall
    const schema::Function* function = nullptr;  ///< for kCall
    Sql call;                                    ///< for kCall: the function with its arguments
    Query query;
    Payload payload;
    Preferences preferences;  ///< only those that apply to `kind`
    Representation representation;

    bool is_write() const { return kind >= Kind::kInsert; }
    /// Returns whether the corresponding response to a method other than HEAD has a body.
    bool returns_rows() const {
        return is_write() ? preferences["return"] == "representation"
                          : !function || function->result->kind != schema::DataType::Kind::kVoid;
    }
    /// Returns whether the response identifies an inserted row in the header Location.
    bool returns_location() const {
        return kind == Kind::kInsert && preferences["return"] == "headers-only" &&
               !table->primary_key.empty();
    }
};

/// Returns the schema that Accept-Profile or Content-Profile selects, or the default one. Fails with PGRST106.
Result<const schema::Schema*> find_profile(const Request& request, const schema::Model& model);
/// Parses and resolves a request for a table or function. Runs no SQL.
Result<Operation> resolve_operation(const Request& request, std::string_view body,
                                    const schema::Schema& profile);
/// Returns the value of the header Allow for the table or function of `request`.
Result<std::string> allowed_methods(const Request& request, const schema::Schema& profile);

}  // namespace aerolith::api::rest
