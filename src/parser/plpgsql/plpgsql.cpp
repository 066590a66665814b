#include "parser/plpgsql/plpgsql.h"

#include "PlPgSqlParser.h"
#include "parser/antlr/tokenizer.h"
#include "parser/plpgsql/builder.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

using plpgsql::PlPgSqlParser;

/// Tokenizer and parser state, reused across calls on the same thread.
class BodyReader {
  public:
    Result<plpgsql::Function> read(std::string_view body) {
        const StackGuard guard = StackGuard::here();
        try {
            tokenizer_.run(body);
            mark_words(body);
            parser_.begin(guard);
            parser_.function();
            return plpgsql::Builder(body, stream_.tokens, parser_.nodes(), guard).function();
        } catch (antlr_glue::ParseFailure& failure) {
            return std::move(failure.error);
        } catch (const antlr_glue::UnexpectedToken& unexpected) {
            return tokenizer_.unexpected(unexpected.index);
        }
    }

  private:
    /// Assigns PL/pgSQL token types to keywords that the SQL lexer does not know. Some of them are keywords only at the
    /// start of a statement.
    void mark_words(std::string_view body) {
        std::vector<SqlToken>& tokens = stream_.tokens;
        bool begins = true;  // true at the start of a statement
        int depth = 0;
        for (std::size_t at = 0; at < tokens.size(); ++at) {
            SqlToken& token = tokens[at];
            const std::string_view raw = body.substr(token.begin, token.length);
            if (begins && token.type == PlPgSqlParser::K_CREATE) hide_inner_semicolons(at);
            if (token.type == PlPgSqlParser::IDENT) {
                token.type = word_type(raw, begins, tokens[at + 1].type);
            } else if (token.type == PlPgSqlParser::OP && begins && raw == "<<") {
                token.type = PlPgSqlParser::LABEL_OPEN;
                const std::size_t close = at + 2;
                if (close < tokens.size() && tokens[close].type == PlPgSqlParser::OP)
                    tokens[close].type = PlPgSqlParser::LABEL_CLOSE;
            } else if (token.type == PlPgSqlParser::OP && begins && raw == "#") {
                token.type = PlPgSqlParser::DIRECTIVE;
                at += 2;  // skip the name and value; another directive may follow
                continue;
            }
            depth = depth_after(token.type, depth);
            // Inside parentheses or brackets these keywords belong to the SQL text and do not end an expression.
            if (depth > 0 &&
                (token.type == PlPgSqlParser::K_THEN || token.type == PlPgSqlParser::K_WHEN ||
                 token.type == PlPgSqlParser::K_LOOP))
                token.type = PlPgSqlParser::IDENT;
            switch (tokens[at].type) {
                case PlPgSqlParser::SEMI:
                case PlPgSqlParser::K_THEN:
                case PlPgSqlParser::K_ELSE:
                case PlPgSqlParser::K_LOOP:
                case PlPgSqlParser::K_BEGIN:
                case PlPgSqlParser::K_DECLARE:
                case PlPgSqlParser::LABEL_CLOSE:
                    begins = true;
                    break;
                default:
                    begins = false;
            }
        }
    }

    /// Keeps a CREATE statement in one piece although BEGIN ATOMIC or the actions of a rule contain semicolons.
    void hide_inner_semicolons(std::size_t first) {
        std::vector<SqlToken>& tokens = stream_.tokens;
        int parentheses = 0, blocks = 0;
        for (std::size_t at = first + 1; at < tokens.size(); ++at) {
            const std::uint32_t type = tokens[at].type;
            parentheses += (type == PlPgSqlParser::LP) - (type == PlPgSqlParser::RP);
            blocks +=
                type == PlPgSqlParser::K_ATOMIC && tokens[at - 1].type == PlPgSqlParser::K_BEGIN;
            if (blocks > 0)
                blocks += (type == PlPgSqlParser::K_CASE) - (type == PlPgSqlParser::K_END);
            if (type != PlPgSqlParser::SEMI) continue;
            if (parentheses <= 0 && blocks == 0) return;
            tokens[at].type = PlPgSqlParser::IDENT;
        }
    }

    static int depth_after(std::uint32_t type, int depth) {
        if (type == PlPgSqlParser::LP || type == PlPgSqlParser::LB) return depth + 1;
        if (type == PlPgSqlParser::RP || type == PlPgSqlParser::RB) return depth - 1;
        return type == PlPgSqlParser::SEMI ? 0 : depth;
    }

    static std::uint32_t word_type(std::string_view raw, bool begins, std::uint32_t next) {
        const std::string word = with_ascii_lower(raw);
        if (word == "loop") return PlPgSqlParser::K_LOOP;
        if (word == "while") return PlPgSqlParser::K_WHILE;
        if (word == "foreach") return PlPgSqlParser::K_FOREACH;
        const bool is_assigned = next == PlPgSqlParser::COLON_EQ || next == PlPgSqlParser::EQ;
        if (begins && !is_assigned && (word == "elsif" || word == "elseif"))
            return PlPgSqlParser::K_ELSIF;
        if (begins && next == PlPgSqlParser::K_WHEN && word == "exception")
            return PlPgSqlParser::K_EXCEPTION;
        return PlPgSqlParser::IDENT;
    }

    antlr_glue::SqlTokenStream stream_;
    antlr_glue::Tokenizer tokenizer_{antlr_glue::sql_lexer_tables(), stream_.tokens};
    PlPgSqlParser parser_{&stream_};
};

}  // namespace

// Must not be inlined: a fiber can migrate to another thread between calls, so the address of the thread-local reader
// must not be cached.
[[gnu::noinline]] Result<plpgsql::Function> parse_plpgsql(std::string_view body) {
    thread_local BodyReader reader;
    return reader.read(body);
}

}  // namespace aerolith
