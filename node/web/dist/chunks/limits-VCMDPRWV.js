import{b as r,c as m,d as p,e as t,f as e}from"./chunk-WK52XXJA.js";import"./chunk-36DOCH5T.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
