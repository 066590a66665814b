parser grammar Trigger;

createTrigger
    : (K_OR K_REPLACE)? K_CONSTRAINT? K_TRIGGER word (K_BEFORE | K_AFTER | K_INSTEAD K_OF)
      triggerEvent (K_OR triggerEvent)* K_ON name (K_FROM name)? constraintAttribute* (K_REFERENCING transitionTable+)?
      (K_FOR K_EACH? (K_ROW | K_STATEMENT))? (K_WHEN LP expr RP)?
      K_EXECUTE (K_FUNCTION | K_PROCEDURE) functionName LP (triggerArgument (COMMA triggerArgument)*)? RP
    ;
triggerEvent : K_INSERT | K_DELETE | K_UPDATE (K_OF colIdList)? | K_TRUNCATE ;
transitionTable : (K_OLD | K_NEW) (K_TABLE | K_ROW) K_AS? colId ;
triggerArgument : STRING | signedNumber | colLabel ;

alterTrigger : K_TRIGGER word K_ON name (K_RENAME K_TO word | dependsOnExtension) ;

createEventTrigger
    : K_EVENT K_TRIGGER word K_ON colLabel (K_WHEN eventFilter (K_AND eventFilter)*)?
      K_EXECUTE (K_FUNCTION | K_PROCEDURE) functionName LP RP
    ;
eventFilter : colId K_IN LP STRING (COMMA STRING)* RP ;
alterEventTrigger
    : K_EVENT K_TRIGGER word (K_ENABLE (K_REPLICA | K_ALWAYS)? | K_DISABLE | K_RENAME K_TO word | K_OWNER K_TO roleSpec)
    ;
