import{b as r,c as m}from"./chunk-7JPRE42Y.js";import"./chunk-PB4D7X5D.js";import"./chunk-JOPETENZ.js";export{r as Calendars,m as closedWords};
