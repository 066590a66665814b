#include "api/collections/operations.h"
#include "server/doc/actions.h"
#include "server/doc/output.h"
#include "server/report.h"

namespace aerolith::doc {

namespace {

bool failed_with(const Result<Json>& response, SqlState state) {
    return !response.ok() && code_of(response.error().diagnostic()) == sqlstate_code(state);
}

enum class ResealOutcome { kResealed, kSkipped, kUnreadable };

/// Reseals one entry of a page without overwriting a concurrent change.
Result<ResealOutcome> reseal_entry(Invocation& call, Json& entry) {
    const std::string id = member_text(entry, "id");
    const std::string path = collection_path(call.options, "documents/" + url_encoded(id));
    Json& document = *mutable_member(entry, "document");
    for (std::string etag = member_text(entry, "etag");; etag = call.client.etag()) {
        const Result<bool> has_fields = call.cipher.reseal(document, id);
        if (!has_fields.ok()) {
            // Stopping here would let a writer prevent the revocation of its key with one forged value.
            report_failure(has_fields.error());
            return ResealOutcome::kUnreadable;
        }
        if (!*has_fields) return ResealOutcome::kSkipped;
        Result<Json> written = call.client.send(
            {"PUT", path, api::json_text(document), {fmt::format("If-Match: \"{}\"", etag)}});
        if (written.ok()) return ResealOutcome::kResealed;
        if (!failed_with(written, api::collections::kPreconditionFailed))
            return written.take_error();
        Result<Json> current = call.client.send({"GET", path});
        if (failed_with(current, api::collections::kDocumentNotFound))
            return ResealOutcome::kSkipped;
        document = TRY(std::move(current));
        if (call.client.etag() == etag)
            return error(SqlState::kInsufficientPrivilege,
                         "a policy or trigger prevents the update of document \"{}\"", id);
    }
}

}  // namespace

Status run_rekey(Invocation& call) {
    std::uint64_t resealed = 0, skipped = 0, unreadable = 0;
    {
        ProgressBar progress(call.options.progress, expected_documents(call));
        TRY(for_each_page(call, [&](std::vector<Json>& entries) -> Status {
            for (Json& entry : entries) {
                const ResealOutcome outcome = TRY(reseal_entry(call, entry));
                ++(outcome == ResealOutcome::kResealed ? resealed : skipped);
                if (outcome == ResealOutcome::kUnreadable) ++unreadable;
                progress.advance();
            }
            return {};
        }));
    }
    Json counts = Json::object();
    counts.members.emplace_back("resealed", Json::number(std::to_string(resealed)));
    counts.members.emplace_back("skipped", Json::number(std::to_string(skipped)));
    TRY(print_objects({counts}, call.options.format));
    if (unreadable == 0) return {};
    return error(SqlState::kDataCorrupted, "{} of the documents could not be resealed", unreadable);
}

Status run_keygen(Invocation& call) {
    const FieldKeyPair pair = TRY(create_key_file(call.options.file));
    return print_line(public_key_text(pair.public_key));
}

Status run_public_key(Invocation& call) {
    const FieldKeyPair pair = TRY(read_key_file(call.options.file));
    return print_line(public_key_text(pair.public_key));
}

}  // namespace aerolith::doc
