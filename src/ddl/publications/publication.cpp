#include "common/name_list.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/publication_comment.h"
#include "ddl/publications/publication_members.h"

namespace aerolith {
namespace {

Result<std::uint8_t> published_events(std::string list) {
    constexpr std::pair<std::string_view, std::uint8_t> kEvents[] = {
        {"insert", TriggerDescriptor::kInsert},
        {"update", TriggerDescriptor::kUpdate},
        {"delete", TriggerDescriptor::kDelete},
        {"truncate", TriggerDescriptor::kTruncate}};
    for (char& c : list) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    std::uint8_t events = 0;
    for (const std::string_view word : split_names(list)) {
        const auto* found =
            std::ranges::find(kEvents, word, [](const auto& each) { return each.first; });
        if (found == std::end(kEvents))
            return error(SqlState::kSyntaxError,
                         "unrecognized value for publication option \"publish\": \"{}\"", word);
        events |= found->second;
    }
    return events;
}

Status set_publication_options(PublicationDescriptor& publication, ast::List<ast::Option> options) {
    std::set<std::string_view> seen;
    for (const ast::Option& option : options) {
        if (!seen.insert(option.name).second) return conflicting_options().at(option.location);
        if (option.name == "publish") {
            publication.events = TRY(published_events(TRY(option_value(option))));
        } else if (option.name == "publish_via_partition_root") {
            publication.via_root = TRY(option_boolean(option));
        } else if (option.name == "publish_generated_columns") {
            // The keyword NONE is parsed as no value.
            const std::string value = option.type == ast::Option::Type::kNone
                                          ? std::string(option.text)
                                          : TRY(option_value(option));
            if (value != "none" && value != "stored")
                return error(SqlState::kSyntaxError,
                             "invalid value for publication parameter \"{}\": \"{}\"", option.name,
                             value)
                    .detail(R"(Valid values are "none" and "stored".)");
            publication.generated_columns = value == "stored";
        } else {
            return error(SqlState::kSyntaxError, "unrecognized publication parameter: \"{}\"",
                         option.name);
        }
    }
    return {};
}

/// A partitioned table can have a row filter or column list only while its partitions are published under its name.
Status check_via_root(const PublicationDescriptor& publication, const Catalog& catalog) {
    for (const auto& [oid, entry] : catalog.objects<PublicationTableDescriptor>()) {
        const RelationPtr table = catalog.relation(entry->table);
        if (publication.via_root || entry->publication != publication.oid ||
            !table->partition_key || (!entry->filter && entry->columns.empty()))
            continue;
        constexpr std::string_view kName = "publish_via_partition_root";
        return error(SqlState::kInvalidParameterValue,
                     "cannot set parameter \"{}\" to false for publication \"{}\"", kName,
                     publication.name)
            .detail(fmt::format(
                "The publication contains a {} for partitioned table \"{}\", which is not "
                "allowed when \"{}\" is false.",
                entry->filter ? "WHERE clause" : "column list", table->name, kName));
    }
    return {};
}

Status check_publication_name(std::string_view, StatementContext& context) {
    return require_create_in_database(context);
}

Status check_publication_owner(const SchemaObject& object, Oid owner, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const AccessChecker authority = authority_of(context);
    if (authority.is_superuser(context.current_role()) || authority.is_superuser(owner)) return {};
    const DatabaseDescriptor& database = *catalog.databases().at(context.database());
    if (!(authority.on(owner, database) & privilege::kCreate))
        return permission_denied("database", database.name);
    const auto publication = catalog.objects<PublicationDescriptor>().find(object.head.oid);
    std::string_view clause = publication->all_tables      ? "ALL TABLES"
                              : publication->all_sequences ? "ALL SEQUENCES"
                                                           : "";
    for (const auto& [oid, entry] : catalog.objects<PublicationSchemaDescriptor>())
        if (entry->publication == object.head.oid) clause = "TABLES IN SCHEMA";
    if (clause.empty()) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "permission denied to change owner of publication \"{}\"", object.head.name)
        .hint(fmt::format("The owner of a FOR {} publication must be a superuser.", clause));
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<PublicationDescriptor>) {
    return {{.type = ast::ObjectType::kPublication,
             .keywords = "PUBLICATION",
             .words = PublicationDescriptor::kWords,
             .find = find_in_database<PublicationDescriptor>,
             .check_new_name = check_publication_name,
             .check_new_owner = check_publication_owner}};
}

Result<std::string> execute_create_publication(const ast::CreatePublicationStatement& statement,
                                               StatementContext& context) {
    TRY(require_create_in_database(context));
    if (statement.all_tables) TRY(require_superuser("create FOR ALL TABLES publication", context));
    if (statement.all_sequences)
        TRY(require_superuser("create FOR ALL SEQUENCES publication", context));
    if (!statement.objects.schemas.empty())
        TRY(require_superuser("create FOR TABLES IN SCHEMA publication", context));
    PublicationDescriptor publication;
    publication.name = statement.name;
    publication.owner = context.current_role();
    publication.all_tables = statement.all_tables;
    publication.all_sequences = statement.all_sequences;
    if (publication.all_sequences) publication.comment = kAllSequencesMark;
    TRY(set_publication_options(publication, statement.options));
    if (!TRY(put_new_object(publication, context)))
        return duplicate_object(publication.kWords, publication.name);
    if (!publication.all_tables)
        TRY(change_publication_members(publication, ast::AlterPublicationStatement::Action::kAdd,
                                       statement.objects, context));
    return std::string("CREATE PUBLICATION");
}

Result<std::string> execute_alter_publication(const ast::AlterPublicationStatement& statement,
                                              StatementContext& context) {
    auto publication = TRY(get_owned<PublicationDescriptor>(ast::ObjectType::kPublication,
                                                            statement.publication, context));
    TRY(set_publication_options(publication, statement.options));
    TRY(check_via_root(publication, context.catalog()));
    // Also a change of the members writes the publication, so that concurrent changes conflict.
    TRY(context.save(publication));
    if (statement.action != ast::AlterPublicationStatement::Action::kOptions)
        TRY(change_publication_members(publication, statement.action, statement.objects, context));
    return std::string("ALTER PUBLICATION");
}

}  // namespace aerolith
