// The extension pg_textsearch: the index method bm25 and the operator <@>. See docs/internals/bm25.md.
#include "session/feature.h"

#include "ddl/access/scoped_role_switch.h"
#include "ddl/indexes/inverted_build.h"
#include "extensions/support/query_types.h"
#include "features/bm25/statement_scorers.h"
#include "features/bm25/top_documents.h"
#include "jobs/durable_job.h"

namespace aerolith {
namespace {

Status build_bm25(const RelationPtr& table, const IndexDescriptor& index, StatementContext& context,
                  Job& job) {
    TRY(build_inverted(table, index, context, job));
    return count_built_postings(index.storage, *context.make_exec_context());
}

/// Takes a single transaction, because the counters must be those of one snapshot.
Result<bool> step_bm25_build(const RelationPtr& table, const IndexDescriptor& index,
                             IndexBuildProgress&, StatementContext& context, DurableJob& job) {
    const ScopedRoleSwitch owner(table->owner, context);
    const Timestamp built_at = context.transaction().snapshot().timestamp;
    TRY(rebuild_inverted(table, index, context, job.shown()));
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    exec->snapshot.timestamp = built_at;
    TRY(count_built_postings(index.storage, *exec));
    return true;
}

bool has_user_bm25_configuration(const IndexDescriptor& index) {
    return Bm25Options::of(index).text_config.find('.') != std::string::npos;
}

constexpr IndexKind kBm25Kind{.has_postings = true,
                              .accept_column = accept_bm25_column,
                              .make_writer = make_bm25_writer,
                              .build = build_bm25,
                              .build_step = step_bm25_build,
                              .vacuum = compact_inverted,
                              .check = check_inverted,
                              .accept_options = accept_bm25_options,
                              .make_terms = make_bm25_terms,
                              .row_prefix_bytes = kDocumentLengthBytes,
                              .needs_session = has_user_bm25_configuration,
                              .distance_path = bm25_path,
                              .distance_search = open_bm25_search};

/// An index names its text search configuration, which the catalog does not record as a dependency.
class Bm25ConfigurationGuard final : public SessionHooks {
  public:
    explicit Bm25ConfigurationGuard(SessionContext& session) : session_(session) {}

    Result<std::string> around_ddl(const ast::Statement&, std::string_view,
                                   const Next& next) override {
        const CatalogPtr before = session_.catalog_state().current();
        std::string tag = TRY(next());
        if (const CatalogPtr& after = session_.catalog_state().current(); before && after)
            TRY(check_bm25_configurations(*before, *after));
        return tag;
    }

  private:
    SessionContext& session_;
};

void to_unnamed_bm25_query(std::string_view words, std::string& out) {
    out += Bm25Query{{}, words}.text();
}

Status to_named_bm25_query(std::string_view words, std::string_view index, std::string& out) {
    if (index.find(':') != index.npos)
        return not_supported("a colon in the index name of a bm25query").hint("Rename the index.");
    out += Bm25Query{index, words}.text();
    return {};
}

bool are_same_bm25_queries(std::string_view left, std::string_view right) {
    return left == right;
}

/// The kernel of the functions that only a plan can call, or none.
Status refuse_bm25_call(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return not_supported("calling a function of pg_textsearch outside a query");
}

Status refuse_bm25_function(BindContext&, Expr& call) {
    const std::string_view name = called_native(call)->name();
    return not_supported(fmt::format("{}()", name), call.location)
        .hint(name == "bm25_field" ? "To rank several columns, index their concatenation."
                                   : "Run VACUUM on the table to compact its indexes.");
}

BuiltInExtension pg_textsearch_extension() {
    BuiltInExtension extension{"pg_textsearch", "1.0.0", "full-text search with BM25 ranking"};
    extension.types = {{"bm25query", describe_parsed_text<Bm25Query>}};
    extension.functions = {
        {"to_bm25query(input_text text) -> bm25query", vectorise<to_unnamed_bm25_query>},
        {"to_bm25query(input_text text, index_name text) -> bm25query",
         vectorise<to_named_bm25_query>},
        {"bm25query_eq(bm25query, bm25query) -> bool",
         vectorise<are_same_bm25_queries>,
         {{"=", "="}}}};
    for (const char* head :
         {"bm25_text_text_score(text, text)", "bm25_text_bm25query_score(text, bm25query)",
          "bm25_textarray_text_score(text[], text)",
          "bm25_textarray_bm25query_score(text[], bm25query)"})
        extension.functions.push_back({.declaration = fmt::format("{} -> float8", head),
                                       .kernel = refuse_bm25_call,
                                       .operators = {{"<@>"}},
                                       .traits = NativeFunction::kStable,
                                       .bind = bind_score_call,
                                       .make_evaluator = make_score_evaluator});
    for (const char* head : {"bm25_field(field_name text, query_text text, weight float8 = 1)",
                             "bm25_force_merge(text)", "bm25_spill_index(text)",
                             "bm25_compact(regclass)", "bm25_compact_step(regclass)",
                             "bm25_needs_compaction(regclass)", "bm25_level_counts(regclass)"})
        extension.functions.push_back({.declaration = fmt::format("{} -> text", head),
                                       .kernel = refuse_bm25_call,
                                       .traits = NativeFunction::kVolatile,
                                       .bind = refuse_bm25_function});
    extension.operator_classes = {
        {.name = "text_bm25_ops", .type = type_oid::kText, .method = kBm25Method},
        {.name = "text_array_bm25_ops", .type = type_oid::kTextArray, .method = kBm25Method}};
    return extension;
}

}  // namespace

Feature bm25_feature() {
    return {.extensions = {pg_textsearch_extension},
            .index_methods = {{.name = kBm25Method,
                               .kind = &kBm25Kind,
                               .extension = "pg_textsearch",
                               .oid = 15985,
                               .parameters = bm25_parameters()}},
            .session_hooks = make_session_hooks<Bm25ConfigurationGuard, SessionContext>};
}

}  // namespace aerolith
