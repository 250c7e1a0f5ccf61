import{a as o}from"./chunk-F547QZ4V.js";function d({name:n}){return o("a",{class:"text mono",href:"/queues/"+encodeURIComponent(n)},n)}export{d as a};
