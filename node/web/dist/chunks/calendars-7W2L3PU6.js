import{b as r,c as m}from"./chunk-SSNGJHQK.js";import"./chunk-ISVAAMPD.js";import"./chunk-NO4D2KX3.js";export{r as Calendars,m as closedWords};
