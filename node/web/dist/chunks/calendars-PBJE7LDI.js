import{b as r,c as m}from"./chunk-JFTQXI4W.js";import"./chunk-X3VA4RRB.js";import"./chunk-FRKYQ5XT.js";export{r as Calendars,m as closedWords};
