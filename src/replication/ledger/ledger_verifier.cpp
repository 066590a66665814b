#include "replication/ledger/ledger_verifier.h"

#include "replication/ledger/ledger_entry.h"

namespace aerolith {
namespace {

class LedgerVerifier {
  public:
    explicit LedgerVerifier(const LedgerTrust& trust) : trust_(trust) {}

    Result<VerifiedLedger> run(std::istream& document) {
        std::string line;
        std::getline(document, line);
        result_.checkpoint = TRY(LedgerCheckpoint::parse(line));
        if (trust_.earlier && trust_.earlier->ledger != result_.checkpoint.ledger)
            return ledger_invalid("the earlier checkpoint belongs to another ledger");
        if (trust_.earlier && trust_.earlier->tree.size > tree().size)
            return ledger_invalid("the ledger is shorter than at the earlier checkpoint");
        while (std::getline(document, line)) TRY(check_line(line));
        TRY(finish());
        return std::move(result_);
    }

  private:
    const TreeHead& tree() const { return result_.checkpoint.tree; }

    Status check_line(std::string_view line) {
        const auto words = ledger_words(line);
        if (words[0] == "signature") {
            result_.signers.insert(TRY(result_.checkpoint.signer_of(line, trust_.authority)));
            return {};
        }
        if (words.size() < 2) return ledger_invalid("a line is incomplete");
        std::vector<Digest> proof;
        for (std::size_t i = 2; i < words.size(); ++i)
            proof.push_back(TRY(parse_ledger_hash(words[i])));
        if (words[0] == "consistency") return check_consistency(words[1], proof);
        const std::string bytes = TRY(parse_ledger_bytes(words[1]));
        const LedgerEntry entry = TRY(LedgerEntry::decode(bytes));
        if (words[0] == "entry" && proof.empty()) return add_exported(entry);
        if (words[0] != "inclusion" || !result_.included.empty())
            return ledger_invalid("a line has an unexpected kind");
        result_.included = bytes;
        if (verify_inclusion(entry.position, merkle_leaf_hash(entry.leaf()), proof, tree()))
            return {};
        return ledger_invalid("the checkpoint does not include the entry");
    }

    Status check_consistency(std::string_view size, std::span<const Digest> proof) {
        if (!trust_.earlier || trust_.earlier->tree.size != TRY(parse_ledger_number(size)))
            return ledger_invalid("the consistency proof needs the checkpoint that it starts from")
                .hint("Pass that checkpoint with --since.");
        return note_extension(verify_consistency(trust_.earlier->tree, proof, tree()));
    }

    Status note_extension(bool extends) {
        extends_ = extends;
        return extends ? Status()
                       : ledger_invalid("the history before the earlier checkpoint has changed");
    }

    Status add_exported(const LedgerEntry& entry) {
        if (entry.position != result_.exported++)
            return ledger_invalid(
                fmt::format("entry {} is missing or out of order", exported_.size()));
        exported_.append(merkle_leaf_hash(entry.leaf()));
        if (entry.commit < last_commit_ && !backdated_) backdated_ = entry.position;
        last_commit_ = entry.commit;
        if (trust_.earlier && trust_.earlier->tree.size == entry.position)
            result_.first_new_time = entry.time();
        result_.erased += entry.is_erased;
        if (entry.is_erased) unexplained_.insert(entry.position);
        if (entry.kind == LedgerKind::kErase) {
            const std::vector<LedgerField> fields = TRY(split_ledger_fields(entry.fields));
            if (fields.size() != 2) return ledger_invalid("an erasure is malformed");
            for (const std::string_view word : ledger_words(fields[1].text))
                unexplained_.erase(TRY(parse_ledger_number(word)));
        }
        if (!trust_.earlier || trust_.earlier->tree.size != exported_.size()) return {};
        return note_extension(exported_.root() == trust_.earlier->tree.root);
    }

    Status finish() const {
        const std::uint64_t quorum = std::max(trust_.quorum, result_.checkpoint.quorum);
        if (result_.signers.size() < quorum)
            return ledger_invalid(fmt::format("the checkpoint has {} of {} required signatures",
                                              result_.signers.size(), quorum));
        if (exported_.size() > 0 &&
            (exported_.size() != tree().size || exported_.root() != tree().root))
            return ledger_invalid("the entries do not match the checkpoint");
        if (backdated_)
            return ledger_invalid(
                fmt::format("entry {} is older than the entry before it", *backdated_));
        if (!unexplained_.empty())
            return ledger_invalid(fmt::format(
                "entry {} has lost its values without a recorded erasure", *unexplained_.begin()));
        if (trust_.earlier && !extends_)
            return ledger_invalid(
                "the document does not prove that it extends the earlier checkpoint");
        return {};
    }

    const LedgerTrust& trust_;
    VerifiedLedger result_;
    MerkleFrontier exported_;
    std::set<std::uint64_t> unexplained_;  // erased entries whose erasure has not been seen yet
    Timestamp last_commit_{};
    std::optional<std::uint64_t> backdated_;
    bool extends_ = false;
};

}  // namespace

Result<VerifiedLedger> verify_ledger_document(std::istream& document, const LedgerTrust& trust) {
    return LedgerVerifier(trust).run(document);
}

}  // namespace aerolith
