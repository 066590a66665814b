#include "wire/conversation.h"
#include "wire/messages/arguments.h"
#include "wire/messages/list.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

Status handle_parse(Conversation& conversation, MessageReader& body) {
    const ParseMessage parse = TRY(read_parse(body));
    conversation.set_statement_text(parse.sql);
    TRY(conversation.session().parse(parse.statement, parse.sql, parse.parameter_types));
    write_empty_message(conversation.output(), '1');
    return {};
}

}  // namespace

const MessageKind kParseMessage{.type = 'P',
                                .name = "Parse",
                                .size = MessageSize::kLarge,
                                .after_error = AfterError::kSkipToSync,
                                .handle = handle_parse};

}  // namespace aerolith
