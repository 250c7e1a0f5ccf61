import{b as r,c as m}from"./chunk-MLI7SQ2F.js";import"./chunk-3MC3Z3KE.js";import"./chunk-ZSYK7Y4F.js";export{r as Calendars,m as closedWords};
