import{b as r,c as m}from"./chunk-ODLCHJBG.js";import"./chunk-OWBEAEXR.js";import"./chunk-SFYAOFJT.js";export{r as Calendars,m as closedWords};
