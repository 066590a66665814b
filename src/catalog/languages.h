#pragma once

#include "catalog/catalog.h"
#include "catalog/plpgsql_oids.h"

namespace aerolith {

class AccessChecker;
class FunctionSql;
class RoutineBody;
namespace plpgsql {
struct Program;
}

inline constexpr Oid kInternalLanguage = 12;
/// The language of the functions that statements can name with the keyword MODEL.
inline constexpr std::string_view kModelLanguage = "model";

/// A language of routines that is compiled into the server; see docs/internals/adding-a-language.md.
struct Language {
    enum class Kind : std::uint8_t {
        kLinked,      ///< a body names code of the server
        kSql,         ///< a body is a list of statements, which the planner may inline
        kProcedural,  ///< a body has variables and returns explicitly; the language also runs DO blocks
        kSelfContained,  ///< a body needs no session, and is loaded as a RoutineBody
    };

    Oid oid = kInvalidOid;
    std::string_view name;
    std::string_view title = name;  ///< the name in messages, such as "PL/pgSQL"
    Kind kind = Kind::kProcedural;
    bool is_trusted = true;  ///< if false, only superusers may use it
    /// Checks the signature of a routine that is being created, and may rewrite its body. `symbol` is the second item
    /// of AS, if any.
    Status (*validate)(FunctionDescriptor& function, std::string_view symbol,
                       const Catalog& catalog) = nullptr;
    /// Compiles a routine for one session; a call runs Program::body. `types` holds the actual input types, which
    /// matter for a polymorphic function. `checks` also validates all embedded SQL, as CREATE FUNCTION does. Error
    /// positions are offsets in the body.
    Result<std::shared_ptr<plpgsql::Program>> (*compile)(const FunctionDescriptor& function,
                                                         std::vector<Oid> types, FunctionSql& sql,
                                                         bool checks) = nullptr;
    /// Replaces `compile` for the calls of a self-contained routine. Thread-safe.
    Result<std::shared_ptr<const RoutineBody>> (*load)(const FunctionDescriptor& function) =
        nullptr;
    /// True for a self-contained language whose bodies are derived from stored data; see shown_body().
    bool has_private_bodies = false;
    /// The functions that pg_language shows.
    Oid handler = kInvalidOid, inline_handler = kInvalidOid, validator = kInvalidOid;
};

/// Returns the languages that are compiled into the server. Only install_feature() changes the list.
std::vector<Language>& installed_languages();
/// Returns an installed language, or null if it does not exist.
const Language* find_language(std::string_view name);
const Language* find_language(Oid oid);
/// Returns the language of a routine. If this server lacks it, the result has no OID and fails with 42704.
const Language& language_of(const FunctionDescriptor& function);
/// Returns the body of a routine as `role` may see it. A private body is replaced by a remark, unless the role has the
/// privileges of the owner or of pg_read_all_data.
std::string_view shown_body(const FunctionDescriptor& function, Oid role,
                            const AccessChecker& authority);

/// Returns the OID of a built-in or user-defined language, or kInvalidOid if it does not exist.
Oid language_oid(std::string_view name, const Catalog& catalog);
/// Returns the name of a built-in or user-defined language, or an empty string if it does not exist.
std::string language_name(Oid language, const Catalog& catalog);

}  // namespace aerolith
